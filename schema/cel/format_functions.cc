#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "schema/cel/function.h"
#include "schema/cel/time.h"
#include "schema/cel/url.h"
#include "schema/formats/name_syntax.h"
#include "schema/text/base64.h"

namespace writ::cel {
namespace {

using Text = std::string_view;

template <schema::v1::Syntax syntax>
bool fits(Text text) {
  return broken_syntax(syntax, text).empty();
}

bool is_label(Text text) { return fits<schema::v1::SYNTAX_DNS_LABEL>(text); }
bool is_subdomain(Text text) { return fits<schema::v1::SYNTAX_DNS_SUBDOMAIN>(text); }

bool is_old_label(Text text) {
  return is_label(text) && !(text.front() >= '0' && text.front() <= '9');
}

/// Adds a character at the end, because the text may end in a hyphen.
template <bool (*test)(Text)>
bool is_prefix(Text text) {
  std::string whole(text);
  if (whole.size() > 1 && whole.ends_with('-')) whole.replace(whole.size() - 2, 2, "a");
  return test(whole);
}

bool is_uri(Text text) { return parse_url(text).has_value(); }
bool is_date(Text text) { return parse_timestamp(text, true).has_value(); }
bool is_date_time(Text text) { return parse_timestamp(text).has_value(); }

bool is_base64(Text text) {
  const auto bytes = decode_base64(text);
  return bytes && encode_base64(*bytes) == text;
}

bool is_uuid(Text text) {
  std::string digits(text);
  for (const std::size_t hyphen : {23, 18, 13, 8})
    if (digits.size() > hyphen && digits[hyphen] == '-') digits.erase(hyphen, 1);
  return digits.size() == 32 &&
         digits.find_first_not_of("0123456789abcdefABCDEF") == std::string::npos;
}

/// Kubernetes' text formats.
struct Format {
  Text function;  ///< `format.` and the name.
  bool (*test)(Text);
  Text rule;

  Text name() const { return function.substr(function.find('.') + 1); }
};

// Kubernetes' own words, because programs compare them.
constexpr Text kLabelRule =
    "a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and "
    "must start and end with an alphanumeric character (e.g. 'my-name',  or '123-abc', regex used "
    "for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?')";
constexpr Text kSubdomainRule =
    "must be labels of lower-case letters, digits and inner '-', joined by dots";
constexpr Text kOldLabelRule =
    "must be lower-case letters, digits and inner '-', and start with a letter";

constexpr std::array kFormats = std::to_array<Format>({
    {"format.dns1123Label", is_label, kLabelRule},
    {"format.dns1123LabelPrefix", is_prefix<is_label>, kLabelRule},
    {"format.dns1123Subdomain", is_subdomain, kSubdomainRule},
    {"format.dns1123SubdomainPrefix", is_prefix<is_subdomain>, kSubdomainRule},
    {"format.dns1035Label", is_old_label, kOldLabelRule},
    {"format.dns1035LabelPrefix", is_prefix<is_old_label>, kOldLabelRule},
    {"format.qualifiedName", fits<schema::v1::SYNTAX_LABEL_KEY>,
     "must be letters, digits and inner '-', '_' or '.', after an optional DNS name and '/'"},
    {"format.labelValue", fits<schema::v1::SYNTAX_LABEL_VALUE>,
     "must be empty, or letters, digits and inner '-', '_' or '.'"},
    {"format.uri", is_uri, "must be an absolute URL or an absolute path"},
    {"format.uuid", is_uuid, "must be a UUID"},
    {"format.byte", is_base64, "must be base64"},
    {"format.date", is_date, "must be a date such as 2024-02-29"},
    {"format.datetime", is_date_time, "must be a time such as 2024-02-29T12:00:00Z"},
});

Value named(const Value* a, Evaluation& evaluation) {
  const auto* const format = std::ranges::find(kFormats, a[0].get<Text>(), &Format::name);
  if (format == kFormats.end()) return Optional();
  return evaluation.make_optional(Checked{Kind::kFormat, format->name()});
}

/// Nothing when the text has the format, or a list with the rule that it breaks.
Value validate(const Value* a, Evaluation& evaluation) {
  const Text text = a[1].get<Text>();
  evaluation.charge(10 + text.size() / 10);
  const Format& format = *std::ranges::find(kFormats, a[0].get<Checked>().text, &Format::name);
  if (format.test(text)) return Optional();
  const std::array<Value, 1> rules = {format.rule};
  return evaluation.make_optional(evaluation.make_list(rules));
}

constexpr std::array kOthers = std::to_array<Function>({
    {"format.named", "s", named},
    {".validate", "fs", validate},

});

template <std::size_t index>
Value format(const Value*, Evaluation&) {
  return Checked{Kind::kFormat, kFormats[index].name()};
}

/// The others, and one function for each format.
constexpr auto kFormatFunctions = []<std::size_t... index>(std::index_sequence<index...>) {
  std::array<Function, kOthers.size() + kFormats.size()> all{
      Function{kFormats[index].function, "", format<index>}...};
  std::ranges::copy(kOthers, all.begin() + kFormats.size());
  return all;
}
(std::make_index_sequence<kFormats.size()>());

}  // namespace

std::span<const Function> format_functions() { return kFormatFunctions; }

}  // namespace writ::cel
