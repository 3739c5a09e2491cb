#pragma once
#include <string>

namespace qw::test {

/// The top of the checkout. Only one small file is compiled with that path, so ccache finds all other tests
/// again in another clone.
std::string source_dir();

}  // namespace qw::test
