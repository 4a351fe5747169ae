#include "tools/operate/log_options.h"

#include <CLI/CLI.hpp>
#include <fstream>

#include "events/proof/note.h"
#include "tools/postgres/cluster_home.h"

namespace writ {
namespace {

/// Reading by a group is no error, because secrets are mounted that way.
void warn_of_readable_key(const std::filesystem::path& file,
                          const std::function<void(const std::string&)>& warn) {
  using std::filesystem::perms;
  if ((std::filesystem::status(file).permissions() & perms::others_read) == perms::none) return;
  warn("everybody on this machine may read the signing key in " + file.string() +
       " and sign for the log: chmod 600 " + file.string());
}

/// Whether the last checkpoint in the directory is one of this log: then the log has moved to
/// another database, and its files are still here.
bool has_signed(const std::filesystem::path& directory, const std::string& log_id) {
  std::ifstream checkpoint(last_checkpoint_file(directory));
  std::string origin;
  return std::getline(checkpoint, origin) && origin.ends_with("/" + log_id);
}

}  // namespace

void add_log_options(CLI::App& command, LogOptions& options) {
  command
      .add_option("--signing-key", options.signing_key,
                  "Sign checkpoints of the log with this key, a PEM file of Ed25519; by default "
                  "signing-key in the data directory; with --database-url only if that has signed "
                  "this log before")
      ->envname("WRIT_SIGNING_KEY")
      ->type_name("FILE");
  command
      .add_option("--log-name", options.log_name,
                  "The name of the log and its key in checkpoints; use one of your host names. The "
                  "log's id follows it")
      ->envname("WRIT_LOG_NAME")
      ->type_name("NAME")
      ->check(CLI::Validator(
          [](const std::string& text) {
            if (is_key_name(text)) return std::string();
            return "\"" + text + "\" is not a name: it must not be empty nor have spaces or \"+\"";
          },
          "", "name"))
      ->capture_default_str();
}

std::unique_ptr<CheckpointSigner> make_signer(const LogOptions& options,
                                              const std::filesystem::path& data_directory,
                                              bool private_database, const std::string& log_id,
                                              const std::function<void(const std::string&)>& warn) {
  if (!private_database && options.signing_key.empty() && !has_signed(data_directory, log_id))
    return nullptr;
  const std::filesystem::path directory =
      private_database ? data_directory : prepare_data_directory(data_directory);
  SignerOptions signer;
  signer.make_key = options.signing_key.empty();
  signer.key_file = signer.make_key ? directory / "signing-key" : options.signing_key;
  signer.last_file = last_checkpoint_file(directory);
  signer.log_name = options.log_name;
  const std::filesystem::path key_file = signer.key_file;
  auto made = std::make_unique<CheckpointSigner>(std::move(signer), log_id);
  warn_of_readable_key(key_file, warn);
  return made;
}

}  // namespace writ
