#include "daemon/app/secret_files.hpp"

namespace qw {

bool SecretFiles::are_renewed(const std::vector<config::FileRead>& read) {
  std::vector<config::FileStamp> now;
  now.reserve(read.size());
  bool differ = false;
  for (const auto& file : read) {
    now.push_back(config::stamp_of(file.path));
    differ = differ || now.back() != file.stamp;
  }
  const bool stable = now == before_;
  before_ = now;
  if (!differ || !stable || now == reported_) return false;
  reported_ = std::move(now);
  return true;
}

}  // namespace qw
