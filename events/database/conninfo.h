#pragma once

#include <map>
#include <string>

namespace writ {

/// The keywords and values of a libpq connection string.
using ConnectionOptions = std::map<std::string, std::string>;

/// Reads a connection string or URL. Throws StartError, whose message never has the password.
ConnectionOptions parse_conninfo(const std::string& conninfo);
std::string format_conninfo(const ConnectionOptions& options);

bool has_several_hosts(const ConnectionOptions& options);

/// Rotates a multi-host list so that libpq tries this host first.
void prefer_host(ConnectionOptions& options, const std::string& host, const std::string& port);

/// One line, without libpq's trailing line feeds.
std::string one_line_of_libpq(std::string text);

}  // namespace writ
