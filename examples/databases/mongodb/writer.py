"""Inserts numbers until SIGTERM, and then reads them back."""
import os, signal, threading, time
import pymongo

timeouts = dict(connectTimeoutMS=2000, socketTimeoutMS=2000, serverSelectionTimeoutMS=2000)
client = pymongo.MongoClient(os.environ["MONGO_SERVICE_HOST"], w=1, journal=os.environ["JOURNAL"] == "true", **timeouts)
stop = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stop.set())
n = 0
while not stop.is_set():
    n += 1
    try:
        client.test.writes.insert_one({"_id": n})
        print("ok", n)
    except pymongo.errors.PyMongoError:
        print("unknown", n)
    time.sleep(0.02)
for found in client.test.writes.distinct("_id"):
    print("has", found)
