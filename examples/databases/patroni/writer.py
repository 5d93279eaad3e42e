# Inserts rows through the Service pg, on one connection for as long as that works.
import itertools, os, signal, threading, time
import psycopg2

def connect():
    db = psycopg2.connect(host=os.environ["PG_SERVICE_HOST"], user="postgres", connect_timeout=2, tcp_user_timeout=2000)
    db.autocommit = True
    return db.cursor()

me, db, stop = os.environ["HOSTNAME"], None, threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stop.set())
for n in itertools.takewhile(lambda _: not stop.wait(0.05), itertools.count(1)):
    began = time.monotonic()
    try:
        if db is None:
            db = connect()
            db.execute("create table if not exists writes (client text, n int)")
        db.execute("insert into writes values (%s, %s) returning inet_server_addr()", (me, n))
        print(f"ok {n} {db.fetchone()[0]} {1000 * (time.monotonic() - began):.1f}ms")
    except psycopg2.Error:
        db = None
        print(f"unknown {n} {1000 * (time.monotonic() - began):.1f}ms")

db = connect()
db.execute("select n from writes where client = %s", (me,))
for (n,) in db:
    print("has", n)
