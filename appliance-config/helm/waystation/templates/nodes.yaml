{{- $name := include "waystation.name" . }}
{{- $labels := include "waystation.nodeLabels" . }}
{{- $domain := include "waystation.domain" . }}
{{- $balancer := printf "%s-master.%s" $name $domain }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
spec:
  replicas: 3
  serviceName: {{ $name }}-nodes
  # No pod becomes ready before most of them run.
  podManagementPolicy: Parallel
  # An upgrade replaces the next pod once this one is in sync again.
  updateStrategy: {type: RollingUpdate}
  minReadySeconds: 10
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
    spec:
      {{- include "waystation.placement" (dict "root" . "labels" $labels) | nindent 6 }}
      {{- if .Values.separateMachines }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- $labels | nindent 18 }}
      {{- end }}
      # Covers the hand-over, up to 35 s of forwarding for clients, and 20 s for the shutdown.
      terminationGracePeriodSeconds: 90
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: node
          image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
          securityContext: {{- include "waystation.containerSecurity" . | nindent 12 }}
          resources: {{ toJson .Values.resources }}
          env:
            - name: WAYSTATION_NODE_ID
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            # Empty, and so the default zone, unless Kubernetes copies the machine's label to its pods.
            - name: WAYSTATION_NODE_ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            - name: WAYSTATION_ADVERTISED_ADDRESS
              value: $(WAYSTATION_NODE_ID).{{ include "waystation.nodeDomain" . }}
            - name: WAYSTATION_CLUSTER_NODES
              value: {{ include "waystation.eachNode" (dict "root" . "pattern" "NODE@HOST:10913" "separator" ",") }}
            - name: WAYSTATION_NAMESERVER_LIST
              value: {{ include "waystation.eachNode" (dict "root" . "pattern" "HOST:9876" "separator" ",") }}
            - name: WAYSTATION_BROKER_GROUPS
              value: g1@{{ include "waystation.eachNode" (dict "root" . "pattern" "NODE" "separator" "+") }}
            - {name: WAYSTATION_BROKER_STRATEGY, value: sync}
            - {name: WAYSTATION_TLS_MODE, value: {{ .Values.tls.mode }}}
            {{- if .Values.tls.secretName }}
            - {name: WAYSTATION_TLS_CERTIFICATE, value: /run/waystation/tls/tls.crt}
            - {name: WAYSTATION_TLS_KEY, value: /run/waystation/tls/tls.key}
            - {name: WAYSTATION_TLS_TRUST, value: /run/waystation/tls/ca.crt}
            {{- else }}
            - name: WAYSTATION_TLS_HOSTS
              value: {{ $name }},{{ $name }}.{{ .Release.Namespace }},{{ $name }}.{{ .Release.Namespace }}.svc,{{ $name }}.{{ $domain }},{{ $balancer }}
            {{- end }}
            - {name: WAYSTATION_CLUSTER_SECRET_FILE, value: /run/waystation/secret/cluster-secret}
            - {name: WAYSTATION_METRICS_TOKEN_FILE, value: /run/waystation/secret/metrics-token}
            - {name: WAYSTATION_ADMIN_PASSWORD_FILE, value: /run/waystation/secret/admin-password}
            - {name: WAYSTATION_CLIENT_SECRET_KEY_FILE, value: /run/waystation/secret/client-secret-key}
            - {name: WAYSTATION_CLIENT_ACCESS_KEY, value: {{ .Values.accessKey | quote }}}
            - {name: WAYSTATION_CLUSTER_FAILURE_DETECTION_MS, value: {{ .Values.failureDetectionMs | int | quote }}}
            - {name: WAYSTATION_TRUSTED_PROXIES, value: {{ .Values.trustedProxies | quote }}}
            {{- if .Values.loadBalancer.enabled }}
            - {name: WAYSTATION_PUBLISHED_ADDRESS, value: "{{ $balancer }}:10911"}
            {{- end }}
            {{- range $variable, $value := .Values.env }}
            - {name: {{ $variable | quote }}, value: {{ kindIs "float64" $value | ternary (int64 $value) $value | quote }}}
            {{- end }}
          ports:
            - {name: nameserver, containerPort: 9876}
            - {name: broker, containerPort: 10911}
            - {name: grpc, containerPort: 8081}
            - {name: console, containerPort: 8180}
          # A node may wait long for DNS or for the recovery of its log.
          startupProbe:
            httpGet: {path: /health/live, port: console, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 720
          livenessProbe:
            httpGet: {path: /health/live, port: console, scheme: HTTPS}
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /health/ready, port: console, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 5
          volumeMounts:
            - {name: home, mountPath: /var/lib/waystation}
            - {name: tmp, mountPath: /tmp}
            - {name: secret, mountPath: /run/waystation/secret, readOnly: true}
            {{- if .Values.tls.secretName }}
            - {name: tls, mountPath: /run/waystation/tls, readOnly: true}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: secret, secret: {secretName: {{ include "waystation.secret" . | quote }}, defaultMode: 0440}}
        {{- with .Values.tls.secretName }}
        - {name: tls, secret: {secretName: {{ . | quote }}, defaultMode: 0440}}
        {{- end }}
  volumeClaimTemplates:
    - metadata: {name: home}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size | quote }}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- $labels | nindent 6 }}
