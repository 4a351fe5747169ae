#pragma once

#include <string>

#include "service/resources/definitions.h"

namespace writ {

enum class PrintForm { kDescribe, kSummarize };

/// An object for people, in the form of its type; else as indented JSON, or `Note/first`. Its type
/// need not be served. Control characters are escaped, so the text is safe on a terminal. Throws
/// ResourceError when the printer fails.
std::string print_object(const Definitions& definitions, const JsonValue& object, PrintForm form);

}  // namespace writ
