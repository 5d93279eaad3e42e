# Puts keys through etcd's JSON gateway, and moves to the next member after a failure.
# Every member takes writes, so its lines name no server.
import base64, http.client, itertools, json, signal, threading, time

members = itertools.cycle(http.client.HTTPConnection(f"etcd-{i}.etcd", 2379, timeout=2) for i in range(3))
member, stop = next(members), threading.Event()

def call(path, **keys):
    member.request("POST", path, json.dumps({name: base64.b64encode(key.encode()).decode() for name, key in keys.items()}))
    response = member.getresponse()
    if response.status != 200:
        raise OSError(response.read())
    return json.load(response)

signal.signal(signal.SIGTERM, lambda *_: stop.set())
for n in itertools.takewhile(lambda _: not stop.wait(0.05), itertools.count(1)):
    began, outcome = time.monotonic(), "ok"
    try:
        call("/v3/kv/put", key=f"w/{n}")
    except (OSError, http.client.HTTPException):
        member.close()
        member, outcome = next(members), "unknown"
    print(f"{outcome} {n} {1000 * (time.monotonic() - began):.1f}ms")

for found in call("/v3/kv/range", key="w/", range_end="w0")["kvs"]:
    print("has", base64.b64decode(found["key"]).decode()[2:])
