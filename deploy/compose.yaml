# Three zones and the sample service on one machine; see docs/internals/deployment.md.
name: engram

x-container: &container
  image: ${ENGRAM_IMAGE:-localhost/engram:0.5.0}
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-node: &node
  <<: *container
  depends_on:
    bundles: {condition: service_completed_successfully}
  environment:
    ENGRAM_HEAP: 512m
  mem_limit: 1g
  restart: unless-stopped
  stop_grace_period: 30s
  healthcheck:
    test:
      - CMD
      - bash
      - -c
      - >-
        exec 3<>/dev/tcp/127.0.0.1/9100 && printf 'GET /health/ready HTTP/1.0\r\n\r\n' >&3 &&
        read -r _ status _ <&3 && ((status == 200))
    interval: 2s
    start_period: 2m

services:
  bundles:
    <<: *container
    command:
      - bundle
      - node-a=a
      - node-b=b
      - node-c=c
      - --dir=/var/lib/engram/bundles
      - --heap=512m
      - --user=shop
      - --password=${ENGRAM_PASSWORD:?choose a password for the user shop}
      # Fixed, so that the data stays usable if the config volume is lost.
      - --cluster-id=c0000000000000000000000000000000000000c0
    volumes: ["config:/var/lib/engram"]

  node-a:
    <<: *node
    command: [host, /etc/engram/bundles/node-a, --dir=/var/lib/engram]
    volumes: ["config:/etc/engram:ro", "zone-a:/var/lib/engram"]

  node-b:
    <<: *node
    command: [host, /etc/engram/bundles/node-b, --dir=/var/lib/engram]
    volumes: ["config:/etc/engram:ro", "zone-b:/var/lib/engram"]

  node-c:
    <<: *node
    command: [host, /etc/engram/bundles/node-c, --dir=/var/lib/engram]
    volumes: ["config:/etc/engram:ro", "zone-c:/var/lib/engram"]

  customers:
    build:
      context: ../client-compat/sample-service
      dockerfile_inline: |
        FROM debian:12-slim
        RUN apt-get update && apt-get install -y --no-install-recommends python3-flask python3-flask-restful python3-redis
        WORKDIR /app
        COPY customers customers
    command: [/usr/bin/python3, -B, -m, customers]
    user: "10001:10001"
    depends_on:
      node-a: {condition: service_healthy}
      node-b: {condition: service_healthy}
      node-c: {condition: service_healthy}
    environment:
      REDIS_NODES: node-a:6379,node-b:6379,node-c:6379
      REDIS_USER: shop
      REDIS_PASSWORD: ${ENGRAM_PASSWORD:-}
      REDIS_CA_FILE: /etc/engram/bundles/ca.crt
      LISTEN_HOST: 0.0.0.0
    ports: ["127.0.0.1:8080:8080"]
    volumes: ["config:/etc/engram:ro"]

volumes:
  config:
  zone-a:
  zone-b:
  zone-c:
