# Gives each pod its DNS name. The nodes need each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "waystation.name" . }}-nodes
  labels: {{- include "waystation.nodeLabels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "waystation.nodeLabels" . | nindent 4 }}
  ports:
    - {name: console, port: 8180}
---
# Any ready node serves these ports.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "waystation.name" . }}
spec:
  selector: {{- include "waystation.nodeLabels" . | nindent 4 }}
  # A session of the console lives on one node.
  sessionAffinity: ClientIP
  ports:
    - {name: nameserver, port: 9876}
    - {name: grpc, port: 8081}
    - {name: console, port: 8180}
