#pragma once

#include "service/http/message/head.h"

namespace writ::fuzz {

/// Throws unless an accepted head is valid: one Host, one framing, no control characters; written
/// as HTTP/1 it has the same meaning.
void check_head(const RequestHead& head);

}  // namespace writ::fuzz
