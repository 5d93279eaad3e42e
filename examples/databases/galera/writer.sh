# Inserts numbers, each with a connection of its own.
sql() { timeout 5 mariadb -h "$GALERA_SERVICE_HOST" -u writer app -Nse "$1"; }
trap 'stop=1' TERM
n=0
while [ -z "$stop" ]; do
  n=$((n + 1))
  if sql "insert into writes values ($n)" 2>/dev/null; then echo "ok $n"; else echo "unknown $n"; fi
  sleep 0.05
done
# The ID 0 was never written. It shows that the client has read back, even if the table is empty.
sql "set wsrep_sync_wait = 1; select concat('has ', n) from writes" && echo "has 0"
