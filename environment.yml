# The compiler and libraries from conda-forge, for a build without root. See docs/install.md.
name: quorumwatch
channels: [conda-forge, nodefaults]
dependencies:
  - gxx_linux-64=16
  - sysroot_linux-64=2.28
  - cmake>=4.4
  - ninja
  - pkgconf
  - python=3.15
  - cmark-gfm
  - libboost-devel
  - c-ares
  - expat
  - fmt
  - libhiredis
  - libbson
  - libpq
  - librdkafka
  - libutf8proc
  - libxcrypt
  - lz4-c
  - mariadb-connector-c
  - openssl
  - prometheus-cpp
  - re2
  - snappy
  - spdlog>=1.12 # older builds bundle another fmt
  - yaml-cpp
  - zlib
  - zstd
  # for the unit tests
  - benchmark
  - gmock
  - gtest
