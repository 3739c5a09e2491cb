#pragma once
#include <array>
#include <map>
#include <string>
#include <string_view>

#include "daemon/core/model/round.hpp"
#include "daemon/history/recording/fact_fields.hpp"

namespace qw::recording {

/// Replaces names, addresses and server messages with placeholders. The same name always gets the same
/// placeholder. Times, numbers and states are kept.
class Renamer {
 public:
  void rename(Round& round);

 private:
  friend class RenamedFields;
  void rename(std::string& text, Text what);

  std::map<std::string, std::string, std::less<>> words_;
  std::array<unsigned, 8> count_{};  ///< of each kind of text
};

}  // namespace qw::recording
