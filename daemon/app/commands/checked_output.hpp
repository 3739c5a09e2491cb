#pragma once
#include <cerrno>
#include <ostream>
#include <streambuf>

namespace qw {

/// Keeps the errno of the first failed write to a stream, which the stream itself forgets.
class CheckedOutput final : private std::streambuf {
 public:
  explicit CheckedOutput(std::ostream& stream) : stream_(stream), inner_(stream.rdbuf(this)) {}
  ~CheckedOutput() override { stream_.rdbuf(inner_); }
  CheckedOutput(const CheckedOutput&) = delete;
  CheckedOutput& operator=(const CheckedOutput&) = delete;

  /// Flushes the stream. Returns 0 if everything was written.
  int finish() {
    sync();
    return error_;
  }

 private:
  bool check(bool good) {
    if (!good && error_ == 0) error_ = errno != 0 ? errno : EIO;
    return good;
  }
  std::streamsize xsputn(const char* text, std::streamsize size) override {
    const auto written = inner_->sputn(text, size);
    check(written == size);
    return written;
  }
  int_type overflow(int_type letter) override {
    if (letter == traits_type::eof()) return traits_type::not_eof(letter);
    const auto result = inner_->sputc(traits_type::to_char_type(letter));
    check(result != traits_type::eof());
    return result;
  }
  int sync() override { return check(inner_->pubsync() == 0) ? 0 : -1; }

  std::ostream& stream_;
  std::streambuf* inner_;
  int error_ = 0;
};

}  // namespace qw
