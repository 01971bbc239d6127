# pg_dump must have the major version of the database.
ARG POSTGRES=postgres:18.6-alpine

FROM restic/restic:0.19.1 AS restic

FROM $POSTGRES
COPY --from=restic /usr/bin/restic /usr/bin/
COPY --from=restic /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/
COPY *.sh /backup/
ENTRYPOINT ["bash", "/backup/backup.sh"]
