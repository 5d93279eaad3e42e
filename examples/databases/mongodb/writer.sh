python3 -c 'import pymongo' 2>/dev/null || pip install --quiet pymongo
exec python3 -u writer.py
