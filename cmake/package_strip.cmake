# Run by cpack before it packs the files. Its own stripping keeps this section, which Debian's packages omit.
execute_process(COMMAND strip --remove-section=.comment ${CPACK_TEMPORARY_DIRECTORY}/usr/bin/quorumwatch COMMAND_ERROR_IS_FATAL ANY)
