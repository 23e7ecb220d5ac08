"""Consumes REPORTS, and sends each line of its input to SHOP.FORECASTS. It ends with its input.

    python3 analyst.py PORT [CA_FILE]
"""
import queue
import sys
import threading

import stomp

node = [("localhost", int(sys.argv[1]))]
receipts = queue.Queue()
consuming = threading.Lock()


class Listener(stomp.ConnectionListener):
    def on_message(self, frame):
        if consuming.acquire(blocking=False):
            connection.ack(frame.headers["ack"])
            print(frame.body, flush=True)
            consuming.release()

    def on_receipt(self, frame):
        receipts.put(frame)

    def on_error(self, frame):
        print("ERROR", frame.body, flush=True)


connection = stomp.Connection12(node, auto_content_length=False)
if len(sys.argv) > 2:
    connection.set_ssl(node, ca_certs=sys.argv[2])
connection.set_listener("analyst", Listener())
connection.connect("analyst", "analyst-password", wait=True)
connection.subscribe("/queue/REPORTS", id="reports", ack="client-individual")
for line in sys.stdin:
    connection.send("/queue/SHOP.FORECASTS", line.strip(), persistent="true", receipt="stored")
    receipts.get(timeout=120)
consuming.acquire()
connection.disconnect(receipt="closed")
receipts.get(timeout=120)
