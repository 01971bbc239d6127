# It must be a Debian image. Another major version cannot read the data.
ARG POSTGRES=postgres:18-trixie
FROM $POSTGRES
# The series that this recipe was tested with. Another may fail over differently.
ARG PATRONI=4.1
RUN apt-get update \
  && apt-get install -y --no-install-recommends "patroni=$PATRONI.*" python3-etcd etcd-server etcd-client curl jq \
  && rm -rf /var/lib/apt/lists/*
COPY member.sh health.sh heal.sh password.sh settings.py patroni.yml /recipe/
ENV PATRONICTL_CONFIG_FILE=/recipe/patroni.yml
USER postgres
STOPSIGNAL SIGTERM
ENTRYPOINT ["bash", "/recipe/member.sh"]
