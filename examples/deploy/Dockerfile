# From the repository root: docker build -f examples/deploy/Dockerfile -t conclave .
FROM node:26-slim AS build
WORKDIR /src
COPY . .
RUN npm run build && npm pack --pack-destination /tmp

FROM node:26-slim
# rclone copies backups off the machine.
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates rclone && rm -rf /var/lib/apt/lists
WORKDIR /opt/conclave
COPY --from=build /tmp/conclave-*.tgz /tmp/
RUN npm install --omit=dev /tmp/conclave-*.tgz && npm cache clean --force && rm /tmp/conclave-*.tgz
RUN mkdir -m 0700 /data /backups && chown node /data /backups
# The user `node`. Kubernetes can verify runAsNonRoot only for a number.
USER 1000
VOLUME /data
EXPOSE 2379 2380
ENV ETCD_DATA_DIR=/data
# Otherwise glibc keeps freed memory separately for each thread, and the process keeps growing.
ENV MALLOC_ARENA_MAX=2
# For `docker exec CONTAINER conclave …`, which is how the first user is added.
ENV PATH=/opt/conclave/node_modules/.bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
ENTRYPOINT ["/opt/conclave/node_modules/.bin/conclave"]
# Calls from outside the container are refused until there are users or client certificates, or ETCD_TRUST_NETWORK=true.
CMD ["serve", "--listen-client-urls=http://0.0.0.0:2379", "--advertise-client-urls=http://127.0.0.1:2379"]
