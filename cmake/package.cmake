# The targets `deb`, `tarball` and `rpm` write packages to package/ in the build directory. See deploy/debian and deploy/tarball.
find_program(DPKG_SHLIBDEPS dpkg-shlibdeps)
if(NOT DPKG_SHLIBDEPS OR NOT CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  return() # The packages are built on Debian, with GCC.
endif()

set(debian ${PROJECT_SOURCE_DIR}/deploy/debian)
set(package_release 1)
set(package_version ${PROJECT_VERSION}-${package_release})
execute_process(COMMAND ${PROJECT_SOURCE_DIR}/deploy/version --time
  OUTPUT_VARIABLE package_time OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
execute_process(COMMAND date -u -R -d @${package_time}
  OUTPUT_VARIABLE package_date OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/CHANGELOG.md)

cmake_host_system_information(RESULT package_distribution QUERY DISTRIB_VERSION_CODENAME)
if(NOT package_distribution)
  set(package_distribution unstable)
endif()
configure_file(${debian}/changelog.in ${made}/changelog.Debian @ONLY)
made_file(changelog.Debian.gz DEPENDS ${made}/changelog.Debian COMMAND gzip -9nc ${made}/changelog.Debian)
made_file(changelog.gz DEPENDS ${PROJECT_SOURCE_DIR}/CHANGELOG.md COMMAND gzip -9nc ${PROJECT_SOURCE_DIR}/CHANGELOG.md)

# The package is the component `common` of install.cmake under /usr, plus these files.
set(only_deb COMPONENT deb EXCLUDE_FROM_ALL)
install(FILES ${PROJECT_SOURCE_DIR}/deploy/systemd/quorumwatch.service DESTINATION /lib/systemd/system ${only_deb})
install(FILES ${debian}/quorumwatch.yml DESTINATION /etc/quorumwatch ${only_deb})
install(FILES ${debian}/default DESTINATION /etc/default RENAME quorumwatch ${only_deb})
install(FILES ${debian}/copyright ${made}/changelog.Debian.gz ${made}/changelog.gz DESTINATION ${CMAKE_INSTALL_DOCDIR} ${only_deb})
install(FILES ${made}/completion.zsh DESTINATION share/zsh/vendor-completions RENAME _quorumwatch ${only_deb})

# GCC's runtime is newer than the distribution's, so the package has a private copy. The other libraries then use that copy too.
set(runtime)
foreach(library libstdc++.so.6 libgcc_s.so.1)
  execute_process(COMMAND ${CMAKE_CXX_COMPILER} -print-file-name=${library}
    OUTPUT_VARIABLE path OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
  add_custom_command(OUTPUT ${made}/${library} DEPENDS ${path}
    COMMAND ${CMAKE_STRIP} --strip-unneeded --remove-section=.comment -o ${made}/${library} ${path} VERBATIM)
  list(APPEND runtime ${made}/${library})
endforeach()
# CPack would run ldconfig for libraries one level higher.
install(FILES ${runtime} DESTINATION lib/quorumwatch/gcc ${only_deb})
install(FILES ${debian}/lintian-overrides DESTINATION share/lintian/overrides RENAME quorumwatch ${only_deb})
# Not relative to $ORIGIN, which the loader ignores in a program with capabilities.
# The built program has it too. Otherwise, CMake reserves its space with empty entries, which name the working directory.
set_target_properties(quorumwatch PROPERTIES INSTALL_RPATH /usr/lib/quorumwatch/gcc BUILD_WITH_INSTALL_RPATH ON)

file(READ ${debian}/description description)
set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_NAME quorumwatch)
set(CPACK_PACKAGE_VERSION ${PROJECT_VERSION})
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_INSTALL_CMAKE_PROJECTS "${PROJECT_BINARY_DIR};quorumwatch;common;/;${PROJECT_BINARY_DIR};quorumwatch;deb;/")
set(CPACK_STRIP_FILES ON)
set(CPACK_PRE_BUILD_SCRIPTS ${PROJECT_SOURCE_DIR}/cmake/package_strip.cmake)
set(CPACK_OUTPUT_FILE_PREFIX package)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_RELEASE ${package_release})
set(CPACK_DEBIAN_PACKAGE_MAINTAINER "Quorumwatch maintainers <maintainers@quorumwatch.example>")
set(CPACK_DEBIAN_PACKAGE_SECTION net)
set(CPACK_DEBIAN_PACKAGE_PRIORITY optional)
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "leader elections, split brain, replication lag and clocks")
string(REGEX REPLACE "\n$" "" description "${description}")
set(CPACK_DEBIAN_PACKAGE_DESCRIPTION "${description}")
# The unit reloads with its kill.
set(CPACK_DEBIAN_PACKAGE_DEPENDS procps)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_SUGGESTS "chrony, prometheus-alertmanager")
set(CPACK_DEBIAN_COMPRESSION_TYPE xz)
set(CPACK_DEBIAN_PACKAGE_CONTROL_EXTRA ${debian}/conffiles ${debian}/postinst ${debian}/prerm ${debian}/postrm)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
# Read by cpack itself, whose archives have this time in them.
file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/package-time.cmake @ONLY CONTENT [[
if(NOT DEFINED ENV{SOURCE_DATE_EPOCH})
  set(ENV{SOURCE_DATE_EPOCH} @package_time@)
endif()
]])
set(CPACK_PROJECT_CONFIG_FILE ${PROJECT_BINARY_DIR}/package-time.cmake)
include(CPack)

execute_process(COMMAND dpkg --print-architecture OUTPUT_VARIABLE architecture OUTPUT_STRIP_TRAILING_WHITESPACE)
set(package package/quorumwatch_${package_version}_${architecture})
add_custom_target(deb DEPENDS quorumwatch manual_files ${runtime} ${made}/changelog.Debian.gz ${made}/changelog.gz
  WORKING_DIRECTORY ${PROJECT_BINARY_DIR}
  COMMAND ${debian}/pack ${CMAKE_CPACK_COMMAND}
  COMMAND ${debian}/sbom --version ${package_version} --time ${package_time} ${PROJECT_BINARY_DIR} > ${package}.cdx.json
  VERBATIM)

add_executable(launcher EXCLUDE_FROM_ALL deploy/tarball/launcher.cpp)
target_compile_options(launcher PRIVATE $<TARGET_PROPERTY:qw_flags,INTERFACE_COMPILE_OPTIONS>)
target_link_options(launcher PRIVATE -static-pie -Wl,--gc-sections)

# The tarball is made from the component `common` of install.cmake, plus these files.
set(only_tarball COMPONENT tarball EXCLUDE_FROM_ALL)
install(FILES CHANGELOG.md DESTINATION ${CMAKE_INSTALL_DOCDIR} ${only_tarball})
install(FILES ${made}/completion.zsh DESTINATION share/zsh/site-functions RENAME _quorumwatch ${only_tarball})

set(staging ${PROJECT_BINARY_DIR}/tarball-files)
set(stage ${CMAKE_COMMAND} -E env DESTDIR=${staging} ${CMAKE_COMMAND} --install . --prefix /usr --component)
set(tarball package/quorumwatch-${PROJECT_VERSION}.linux-${architecture})
add_custom_target(tarball DEPENDS quorumwatch launcher manual_files WORKING_DIRECTORY ${PROJECT_BINARY_DIR}
  COMMAND ${CMAKE_COMMAND} -E rm -rf ${staging}
  COMMAND ${stage} common > /dev/null
  COMMAND ${stage} tarball > /dev/null
  COMMAND ${PROJECT_SOURCE_DIR}/deploy/tarball/pack ${staging}/usr $<TARGET_FILE:launcher> ${tarball}.tar.gz
  COMMAND ${CMAKE_COMMAND} -E rm -rf ${staging}
  COMMAND ${debian}/sbom --bundled --version ${PROJECT_VERSION} --time ${package_time} ${PROJECT_BINARY_DIR} > ${tarball}.cdx.json
  VERBATIM)

add_custom_target(rpm DEPENDS tarball WORKING_DIRECTORY ${PROJECT_BINARY_DIR}
  COMMAND ${PROJECT_SOURCE_DIR}/deploy/rpm/pack ${tarball}.tar.gz ${PROJECT_VERSION} ${package_release}
  VERBATIM)
