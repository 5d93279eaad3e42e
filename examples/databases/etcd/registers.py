# Reads and overwrites a few keys through etcd's JSON gateway, each time at a random member.
import base64, http.client, itertools, json, os, random, signal, threading, time

members = [http.client.HTTPConnection(f"etcd-{i}.etcd", 2379, timeout=1) for i in range(3)]
serializable, stop = os.environ["SERIALIZABLE"] == "true", threading.Event()

def encode(text):
    return base64.b64encode(text.encode()).decode()

def call(path, **fields):
    """Returns None if the outcome is unknown."""
    member = random.choice(members)
    try:
        member.request("POST", path, json.dumps(fields))
        response = member.getresponse()
        if response.status == 200:
            return json.load(response)
    except (OSError, http.client.HTTPException):
        pass
    member.close()
    return None

signal.signal(signal.SIGTERM, lambda *_: stop.set())
for n in itertools.takewhile(lambda _: not stop.wait(0.05), itertools.count(1)):
    key, start = random.choice("xyz"), time.time()
    if random.random() < 0.5:
        value = f"{os.environ['HOSTNAME']}-{n}"
        reply = call("/v3/kv/put", key=encode(key), value=encode(value))
        print("write", key, value, start, time.time(), "ok" if reply else "unknown")
    elif reply := call("/v3/kv/range", key=encode(key), serializable=serializable):
        value = base64.b64decode(reply["kvs"][0]["value"]).decode() if "kvs" in reply else "-"
        print("read", key, value, start, time.time())
    else:
        print("fail read")
