"""Stores numbers until SIGTERM, and then reads them back."""
import os, signal, threading, time
from urllib.request import Request, urlopen

url = f"http://{os.environ['SQLITE_SERVICE_HOST']}:8080/"
stop = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stop.set())
n = 0
while not stop.is_set():
    n += 1
    try:
        urlopen(Request(f"{url}{n}", method="PUT"), timeout=2).close()
        print("ok", n)
    except OSError:
        print("unknown", n)
    time.sleep(0.02)
for found in urlopen(url, timeout=10).read().decode().split():
    print("has", found)
