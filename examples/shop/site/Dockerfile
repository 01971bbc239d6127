FROM python:3.14-alpine
WORKDIR /site
COPY index.html .
USER 65534
CMD ["python3", "-m", "http.server", "8000"]
