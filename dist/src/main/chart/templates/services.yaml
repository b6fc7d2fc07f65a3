# For clients: members that can answer.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "lockstep.labels" . | nindent 4 }}
spec:
  selector: {{- include "lockstep.labels" . | nindent 4 }}
  ports:
    - {name: client, port: 2379, targetPort: client}
---
# For members: they have to find each other before they can answer.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-peers
  labels: {{- include "lockstep.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "lockstep.labels" . | nindent 4 }}
  ports:
    - {name: client, port: 2379, targetPort: client}
    # A service mesh that spoke HTTP/2 here would answer for a member that has crashed.
    - {name: peer, port: 2380, targetPort: peer, appProtocol: tcp}
