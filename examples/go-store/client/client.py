"""The same client program in Python. Usage: python3 client.py URL"""

import json
import sys
import threading
from http.client import HTTPConnection
from urllib.parse import urlsplit

writing = threading.Lock()


def call(method, args):
    fields = ["key", "from", "value"] if method == "cas" else ["key", "value"]
    command = {"op": method, **dict(zip(fields, args))}
    path, body = ("/replica", args[0]) if method == "readReplica" else ("/command", command)
    connection = HTTPConnection(urlsplit(sys.argv[1]).netloc, timeout=10)
    try:
        connection.request("POST", path, json.dumps(body))
        response = connection.getresponse()
        text = response.read().decode()
    finally:
        connection.close()
    if response.status == 200:
        return {"result": json.loads(text)}
    if response.status == 421:
        return {"error": {"code": 1, "message": "not the leader", "data": {"definite": True, "leader": text}}}
    raise RuntimeError(text.strip())


def respond(request):
    try:
        outcome = call(request["method"], request["params"]["args"])
    except Exception as error:  # Without "definite", the outcome is unknown.
        outcome = {"error": {"code": 1, "message": str(error)}}
    with writing:
        print(json.dumps({"jsonrpc": "2.0", "id": request["id"], **outcome}), flush=True)


for line in sys.stdin:
    request = json.loads(line)
    if "id" in request:  # "close" gets no response.
        threading.Thread(target=respond, args=[request], daemon=True).start()
