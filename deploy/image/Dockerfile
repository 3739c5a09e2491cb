# Builds quorumwatch from source. Run this at the top of the source tree:
#   docker build -f deploy/image/Dockerfile -t quorumwatch .

# A Debian 12 image. Only the first stage uses it.
ARG BASE=debian:12-slim
# An image with /bin/micromamba, which installs the compiler.
ARG MICROMAMBA=mambaorg/micromamba:2

FROM $MICROMAMBA AS micromamba

FROM $BASE AS build
COPY --from=micromamba /bin/micromamba /usr/local/bin/
WORKDIR /src
# The build dependencies have their own layer, so a change to the source does not reinstall them.
COPY deploy/dependencies deploy/dependencies
RUN deploy/dependencies/install package && deploy/dependencies/toolchain
COPY . .
# A preset of CMakePresets.json.
ARG PRESET=release
RUN cmake --preset "$PRESET" -B build -DBUILD_TESTING=OFF -DQW_CCACHE=OFF && ninja -C build quorumwatch
RUN deploy/image/contents.py build/quorumwatch /image

# deploy/image/build replaces the stage `build` with a directory, to package a program that is already built.
FROM scratch
COPY --from=build /image/base /
COPY --from=build /image/program /
COPY --from=build --chown=65532:0 /image/state /var/lib/
LABEL org.opencontainers.image.title=quorumwatch \
      org.opencontainers.image.description="Watches leader elections, split brain, replication lag and clocks of quorum systems" \
      org.opencontainers.image.licenses=Apache-2.0 \
      org.opencontainers.image.vendor="Quorumwatch maintainers"
# Kubernetes can verify runAsNonRoot only for a numeric user.
USER 65532:65532
WORKDIR /
ENV PATH=/usr/bin
EXPOSE 10979/tcp 10862/udp
VOLUME /var/lib/quorumwatch
ENTRYPOINT ["/usr/bin/quorumwatch"]
CMD ["run", "--config.file=/etc/quorumwatch/quorumwatch.yml", "--web.listen-address=:10979", "--storage.path=/var/lib/quorumwatch"]
