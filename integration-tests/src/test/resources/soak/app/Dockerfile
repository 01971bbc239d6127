FROM tree
COPY app.py /srv/
ARG BUILD
ENV BUILD=$BUILD
# A layer of its own for each build, so that leaked images show on the disks.
RUN head -c 1M /dev/urandom >/tmp/build
