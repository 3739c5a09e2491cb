// The tarball's `quorumwatch`: a static program that replaces itself with lib/quorumwatch, loaded by the
// bundled dynamic loader. README.md explains each setting.
#include <sys/auxv.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <climits>
#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <span>
#include <string>
#include <vector>

// NOLINTBEGIN(concurrency-mt-unsafe): the launcher has one thread.
namespace {

/// The shell's exit code for a command that was not found.
constexpr int kCannotStart = 127;

constexpr std::array kCaBundles{
    "/etc/ssl/certs/ca-certificates.crt",                 // Debian, Ubuntu, Alpine, Arch
    "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",  // Fedora, RHEL, Amazon Linux
    "/etc/pki/tls/certs/ca-bundle.crt",                   // older releases of those
    "/etc/ssl/ca-bundle.pem",                             // SUSE
    "/etc/ssl/cert.pem",
};

/// The directory of this file, with symbolic links resolved. Empty if it cannot be determined.
std::string own_directory() {
  const auto* const executed = reinterpret_cast<const char*>(::getauxval(AT_EXECFN));
  // A chroot may have no /proc.
  for (const char* path : {"/proc/self/exe", executed}) {
    std::array<char, PATH_MAX> resolved{};
    if (path == nullptr || ::realpath(path, resolved.data()) == nullptr) continue;
    const std::string file = resolved.data();
    return file.substr(0, file.rfind('/') + 1);
  }
  return {};
}

/// Replaces the Debian paths that are compiled into the bundled libraries.
void set_environment(const std::string& lib) {
  // The host's plugins are built for the host's libraries, so these two override the user's values.
  ::setenv("MARIADB_PLUGIN_DIR", (lib + "/mariadb").c_str(), 1);
  ::setenv("SASL_PATH", "/dev/null", 1);
  ::setenv("OPENSSL_CONF", "/dev/null", 0);
  ::setenv("SSL_CERT_DIR", "/etc/ssl/certs", 0);
  for (const char* bundle : kCaBundles) {
    if (::access(bundle, R_OK) != 0) continue;
    ::setenv("SSL_CERT_FILE", bundle, 0);
    break;
  }
}

int fail(const std::string& message) {
  static_cast<void>(std::fputs(("quorumwatch: " + message + "\n").c_str(), stderr));
  return kCannotStart;
}

}  // namespace

int main(int argc, char** argv) {
  const std::string directory = own_directory();
  if (directory.empty()) return fail("cannot determine the directory that the program is installed in");
  const std::string lib = directory + "lib";
  set_environment(lib);

  // The loader expands $ORIGIN to the program's directory. A literal path would be split at any colon in it.
  std::vector<std::string> words{"quorumwatch", "--inhibit-cache", "--library-path", "$ORIGIN",
                                 lib + "/quorumwatch"};
  const std::span given(argv, static_cast<std::size_t>(argc));
  if (!given.empty()) words.insert(words.end(), given.begin() + 1, given.end());
  std::vector<char*> arguments;
  arguments.reserve(words.size() + 1);
  for (auto& word : words) arguments.push_back(word.data());
  arguments.push_back(nullptr);

  // The kernel names the process after this file.
  const std::string loader = lib + "/loader/quorumwatch";
  ::execv(loader.c_str(), arguments.data());
  const int error = errno;
  const char* const advice =
      error == ENOENT ? ". Keep the tarball's files together, and use a symbolic link instead of a copy."
                      : "";
  return fail("cannot execute " + loader + ": " + std::strerror(error) + advice);
}
// NOLINTEND(concurrency-mt-unsafe)
