# What `cmake --install` installs, in two components:
#   common  the files that packages contain too (package.cmake)
#   local   the files that each package format provides in its own way
include(GNUInstallDirs)
set(QW_SYSTEMD_UNIT_DIR lib/systemd/system CACHE STRING "Directory of the systemd unit, absolute or relative to the prefix")
# Otherwise, packaging would build all tests first.
set(CMAKE_SKIP_INSTALL_ALL_DEPENDENCY ${BUILD_TESTING})

# made_file(NAME DEPENDS files... COMMAND command...): generates ${made}/NAME from the command's output.
set(made ${PROJECT_BINARY_DIR}/package-files)
file(MAKE_DIRECTORY ${made})
function(made_file name)
  cmake_parse_arguments(ARG "" "" "DEPENDS;COMMAND" ${ARGN})
  add_custom_command(OUTPUT ${made}/${name} COMMAND ${ARG_COMMAND} > ${made}/${name} DEPENDS ${ARG_DEPENDS} VERBATIM)
endfunction()

install(TARGETS quorumwatch COMPONENT common)
file(GLOB rules CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/dashboards/alerts/*.rules.yml)
install(FILES ${rules} DESTINATION ${CMAKE_INSTALL_DATADIR}/quorumwatch/rules COMPONENT common)
file(GLOB dashboards CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/dashboards/grafana/*.json)
install(FILES ${dashboards} DESTINATION ${CMAKE_INSTALL_DATADIR}/quorumwatch/dashboards COMPONENT common)

# The manual and the pages that it links to keep their paths, so that relative links work.
foreach(directory docs docs/systems dashboards/runbooks)
  file(GLOB pages CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/${directory}/*.md)
  install(FILES ${pages} DESTINATION ${CMAKE_INSTALL_DOCDIR}/${directory} COMPONENT common)
endforeach()
file(GLOB pictures CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/docs/images/*.png)
install(FILES ${pictures} DESTINATION ${CMAKE_INSTALL_DOCDIR}/docs/images COMPONENT common)
install(FILES SECURITY.md DESTINATION ${CMAKE_INSTALL_DOCDIR} COMPONENT common)
install(FILES LICENSE CHANGELOG.md DESTINATION ${CMAKE_INSTALL_DOCDIR} COMPONENT local)
install(FILES config/quorumwatch.example.yml deploy/alertmanager.yml deploy/quorumwatch.tmpl
              dashboards/examples/six-signals.rules.yml dashboards/examples/six-signals.test.yml
              dashboards/examples/silent-producer.rules.yml dashboards/examples/silent-producer.test.yml
        DESTINATION ${CMAKE_INSTALL_DOCDIR}/examples COMPONENT common)
file(GLOB drop_ins CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/deploy/systemd/drop-ins/*.conf)
install(FILES ${drop_ins} DESTINATION ${CMAKE_INSTALL_DOCDIR}/examples/drop-ins COMPONENT common)

# The program prints its own man page and shell completions, so a cross build needs an emulator for them.
made_file(quorumwatch.1 DEPENDS quorumwatch COMMAND quorumwatch man)
made_file(quorumwatch.1.gz DEPENDS ${made}/quorumwatch.1 COMMAND gzip -9nc ${made}/quorumwatch.1)
foreach(shell bash zsh fish)
  made_file(completion.${shell} DEPENDS quorumwatch COMMAND quorumwatch completion ${shell})
endforeach()
add_custom_target(manual_files DEPENDS ${made}/quorumwatch.1.gz ${made}/completion.bash ${made}/completion.zsh ${made}/completion.fish)
if(CMAKE_CROSSCOMPILING AND NOT CMAKE_CROSSCOMPILING_EMULATOR)
  message(STATUS "The man page and shell completions will not be installed: CMAKE_CROSSCOMPILING_EMULATOR is not set")
else()
  set_target_properties(manual_files PROPERTIES EXCLUDE_FROM_ALL OFF)
  set(share ${CMAKE_INSTALL_DATAROOTDIR})
  install(FILES ${made}/quorumwatch.1.gz DESTINATION ${CMAKE_INSTALL_MANDIR}/man1 COMPONENT common)
  install(FILES ${made}/completion.bash DESTINATION ${share}/bash-completion/completions RENAME quorumwatch COMPONENT common)
  install(FILES ${made}/completion.fish DESTINATION ${share}/fish/vendor_completions.d RENAME quorumwatch.fish COMPONENT common)
  install(FILES ${made}/completion.zsh DESTINATION ${share}/zsh/site-functions RENAME _quorumwatch COMPONENT local)
endif()

# The unit and the configuration contain absolute paths, and `cmake --install --prefix` sets the prefix only at install time.
configure_file(cmake/install_service.cmake.in install_service.cmake @ONLY)
install(SCRIPT ${PROJECT_BINARY_DIR}/install_service.cmake COMPONENT local)
