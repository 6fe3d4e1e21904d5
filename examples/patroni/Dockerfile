FROM debian:trixie-slim
RUN apt-get update \
  && apt-get install -y --no-install-recommends patroni postgresql python3-etcd \
  && rm -rf /var/lib/apt/lists/*
