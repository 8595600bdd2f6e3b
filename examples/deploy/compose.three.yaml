# Three members for trying out failover: docker compose -f examples/deploy/compose.three.yaml up --wait
# Connect to 127.0.0.1:12379, 127.0.0.1:22379 and 127.0.0.1:32379, or from another service to m1:2379, m2:2379 and m3:2379.
# There is no TLS and no authentication.
name: conclave-three

x-member: &member
  build: { context: ../.., dockerfile: examples/deploy/Dockerfile }
  environment:
    ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
    ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
    ETCD_INITIAL_CLUSTER: m1=http://m1:2380,m2=http://m2:2380,m3=http://m3:2380
    ETCD_REJOIN_WITHOUT_DATA: "true"
  healthcheck:
    test:
      [
        CMD,
        node,
        -e,
        "fetch('http://127.0.0.1:2379/readyz').then(({ ok }) => process.exit(ok ? 0 : 1))",
      ]
    interval: 5s
    start_period: 30s

services:
  m1:
    <<: *member
    command: serve --name=m1 --advertise-client-urls=http://m1:2379 --initial-advertise-peer-urls=http://m1:2380
    ports: ["127.0.0.1:12379:2379"]
    volumes: ["m1:/data"]
  m2:
    <<: *member
    command: serve --name=m2 --advertise-client-urls=http://m2:2379 --initial-advertise-peer-urls=http://m2:2380
    ports: ["127.0.0.1:22379:2379"]
    volumes: ["m2:/data"]
  m3:
    <<: *member
    command: serve --name=m3 --advertise-client-urls=http://m3:2379 --initial-advertise-peer-urls=http://m3:2380
    ports: ["127.0.0.1:32379:2379"]
    volumes: ["m3:/data"]

volumes:
  m1:
  m2:
  m3:
