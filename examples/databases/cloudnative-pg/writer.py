# Inserts rows through the Service pg-rw, with the password that the operator has generated.
# It keeps its connection, as a pool does, because a primary that is shutting down still serves those that are open.
import itertools, os, signal, threading
import psycopg2

def connect(seconds):
    db = psycopg2.connect(host=os.environ["PG_RW_SERVICE_HOST"], user=os.environ["APP_username"],
                          password=os.environ["APP_password"], connect_timeout=seconds, tcp_user_timeout=1000 * seconds)
    db.autocommit = True
    return db.cursor()

me, db, stop = os.environ["HOSTNAME"], None, threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stop.set())
for n in itertools.takewhile(lambda _: not stop.wait(0.1), itertools.count(1)):
    try:
        db = db or connect(3)
        db.execute("insert into writes values (%s, %s) returning inet_server_addr()", (me, n))
        print("ok", n, db.fetchone()[0])
    except psycopg2.Error:
        db = None
        print("unknown", n)
        stop.wait(0.5)

db = connect(30)
db.execute("select n from writes where client = %s", (me,))
for (n,) in db:
    print("has", n)
