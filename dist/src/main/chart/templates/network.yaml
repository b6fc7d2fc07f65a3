# Whoever reaches the peer port without TLS may read and change everything. Network plugins that know policies keep all but members away.
# Until it has users, the same is true of the client port, so that admits only some namespaces.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "lockstep.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "lockstep.labels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: client
        {{- range get (.Values.settings | default dict) "listen-metrics-urls" | toString | splitList "," }}
        {{- with trim . | regexFind ":[0-9]+/?$" | trimAll ":/" | atoi }}
        - port: {{ . }}
        {{- end }}
        {{- end }}
      {{- with include "lockstep.clientNamespaces" . }}
      from:
        - namespaceSelector:
            matchExpressions:
              - {key: kubernetes.io/metadata.name, operator: In, values: {{ splitList " " . | toJson }}}
      {{- end }}
    - ports: [{port: peer}]
      from:
        - podSelector:
            matchLabels: {{- include "lockstep.labels" . | nindent 14 }}
