FROM python:3.14-alpine
COPY hetzner.py /claim.py
