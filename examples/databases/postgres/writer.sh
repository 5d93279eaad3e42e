# Inserts numbers, each in a transaction of its own, with a new connection for every 50.
sql() { timeout 5 psql -h "$PG_SERVICE_HOST" -U postgres -qAt -v ON_ERROR_STOP=1 "$@"; }
trap 'stop=1' TERM
n=0
while [ -z "$stop" ]; do
  for i in $(seq $((n + 1)) $((n + 50))); do
    printf '%s\n' "insert into writes values ($i);" "\\echo ok $i" "select pg_sleep(0.02) \\gset"
  done | sql 2>/dev/null || { echo "unknown after-$n"; sleep 0.5; }
  n=$((n + 50))
done
# The ID 0 was never written. It shows that the client has read back, even if the table is empty.
sql -c "select 'has ' || n from writes" && echo "has 0"
