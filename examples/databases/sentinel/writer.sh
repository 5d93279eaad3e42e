# Adds numbers to a set. Like most clients, it stays with a primary until that fails, and then asks a Sentinel again.
primary() { timeout 1 redis-cli -h "$SENTINEL_SERVICE_HOST" -p 26379 sentinel get-master-addr-by-name main | head -1; }
trap 'stop=1' TERM
n=0
while [ -z "$stop" ]; do
  n=$((n + 1))
  server=${server:-$(primary)}
  if [ "$(timeout 1 redis-cli -h "$server" sadd "$HOSTNAME" $n 2>&1)" = 1 ]; then
    echo "ok $n $server"
  else
    echo "unknown $n"
    server=
  fi
  sleep 0.05
done
# A read that fails must not look like lost writes, so it ends the client with an error.
redis-cli -e -h "$(primary)" smembers "$HOSTNAME" >found && sed 's/^/has /' found
