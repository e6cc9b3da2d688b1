# Two images: `--target operator` and `--target signer`. The third one, `devnet`, is for trials on simnet.
#
# By default the binaries are compiled here:
#     docker build --target signer -t igra.dev/signer:dev .
# With BINARIES=prebuilt they are taken from the build context, which then needs to hold just these three files,
# compiled on a machine whose C library is not newer than Debian 12's:
#     docker build --target signer --build-arg BINARIES=prebuilt -f Dockerfile -t igra.dev/signer:dev FOLDER
# PROGRAMS lists the packages to compile. It must include the programs of the target. A group's companions need igra.
ARG BINARIES
ARG PROGRAMS="igra-operator igra-signer igra"

FROM docker.io/library/rust:1.100-bookworm AS sources
RUN apt-get update \
 && apt-get install --yes --no-install-recommends libclang-14-dev libprotobuf-dev protobuf-compiler \
 && rm -rf /var/lib/apt/lists/*
WORKDIR /source
COPY . .

FROM sources AS builder
# For --version. The build context has no git.
ARG IGRA_COMMIT
ARG PROGRAMS
RUN cargo build --release --locked $(printf -- '--package %s ' $PROGRAMS) \
 && mkdir /binaries \
 && cd target/release && cp $PROGRAMS /binaries/

FROM scratch AS prebuilt
# A pattern may match nothing.
COPY igra-operato[r] igra-signe[r] igr[a] igra-devne[t] /binaries/

# The default stands here, because buildah 1.28 would skip a stage that only the default of an ARG names.
FROM ${BINARIES:-builder} AS binaries

# The runtime stages run no command, so that they also build where there is no network. The user needs no entry in
# /etc/passwd; 65532 is the usual number for "nobody in particular" in images.
FROM docker.io/library/debian:bookworm-slim AS operator
COPY --from=binaries /binaries/igra-operator /usr/local/bin/igra-operator
USER 65532:65532
ENTRYPOINT ["/usr/local/bin/igra-operator"]

FROM docker.io/library/debian:bookworm-slim AS signer
COPY --from=binaries /binaries/igra-signer /binaries/igr[a] /usr/local/bin/
USER 65532:65532
ENTRYPOINT ["/usr/local/bin/igra-signer"]

# The development network turns on more cargo features, so if PROGRAMS lacks it, this stage compiles RocksDB again.
FROM builder AS devnet-builder
ARG PROGRAMS
RUN cargo build --release --locked $(printf -- '--package %s ' $PROGRAMS igra-devnet) \
 && cp target/release/igra-devnet /binaries/

FROM ${BINARIES:-devnet-builder} AS devnet-binaries

FROM docker.io/library/debian:bookworm-slim AS devnet
COPY --from=devnet-binaries /binaries/igra-devnet /binaries/igra-signe[r] /usr/local/bin/
USER 65532:65532
ENTRYPOINT ["/usr/local/bin/igra-devnet"]
