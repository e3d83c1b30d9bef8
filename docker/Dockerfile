# The tools image: the fault injection tools and the two agents in C, without Faultline's own programs.
ARG BASE_IMAGE=node:22-bookworm-slim

FROM ${BASE_IMAGE} AS build
LABEL faultline.image=build
RUN apt-get -o Acquire::http::Timeout=20 update \
 && apt-get -o Acquire::http::Timeout=20 install -y --no-install-recommends gcc libc6-dev \
 && rm -rf /var/lib/apt/lists/*
COPY queue-agent.c /src/
RUN gcc -O2 -Wall -Wextra -o /usr/local/bin/faultline-queue /src/queue-agent.c
COPY io-agent.c /src/
# Static, because it also runs in the servers' own images.
RUN gcc -O2 -Wall -Wextra -static -s -o /usr/local/bin/faultline-io /src/io-agent.c

FROM ${BASE_IMAGE} AS tools
LABEL faultline.image=tools
RUN apt-get -o Acquire::http::Timeout=20 update \
 && apt-get -o Acquire::http::Timeout=20 install -y --no-install-recommends \
      iptables iproute2 procps util-linux e2fsprogs libfaketime strace \
 && rm -rf /var/lib/apt/lists/*
COPY --from=build /usr/local/bin/faultline-queue /usr/local/bin/faultline-io /usr/local/bin/
