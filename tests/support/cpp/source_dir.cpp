#include "tests/support/cpp/source_dir.hpp"

namespace qw::test {

std::string source_dir() {
  return QW_SOURCE_DIR;
}

}  // namespace qw::test
