FROM python:3.14-alpine
WORKDIR /site
COPY requirements.txt .
RUN pip install --no-cache-dir --root-user-action ignore -r requirements.txt
COPY . .
USER 65534
# More threads than CONNECTIONS in shop.py, so that the health check always finds one.
CMD ["gunicorn", "--bind", ":8000", "--threads", "24", "--no-control-socket", "shop:app"]
