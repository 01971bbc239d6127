# The image that has the dump program. It must have the version of the database.
ARG POSTGRES=postgres:18.7-alpine
ARG IMAGE=$POSTGRES

FROM restic/restic:0.19.1 AS restic

FROM $IMAGE
ARG SQLITE
RUN [ -z "$SQLITE" ] || apk add --no-cache sqlite || { apt-get update && apt-get install -y sqlite3; }
COPY --from=restic /usr/bin/restic /usr/bin/
COPY --from=restic /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/
COPY *.sh /backup/
ENTRYPOINT ["bash", "/backup/backup.sh"]
