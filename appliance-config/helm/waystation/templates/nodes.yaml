{{- $name := include "waystation.name" . }}
{{- $labels := include "waystation.nodeLabels" . }}
{{- include "waystation.checkUpgrade" . }}
{{- define "waystation.nodeContainer" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
securityContext: {{- include "waystation.containerSecurity" . | nindent 2 }}
resources: {{ toJson .Values.resources }}
env: {{- include "waystation.variables" . | fromJsonArray | toYaml | nindent 2 }}
volumeMounts:
  - {name: home, mountPath: /var/lib/waystation}
  - {name: tmp, mountPath: /tmp}
  - {name: secret, mountPath: /run/waystation/secret, readOnly: true}
  - {name: stopped, mountPath: /run/waystation/stopped, readOnly: true}
  {{- if .Values.tls.secretName }}
  - {name: tls, mountPath: /run/waystation/tls, readOnly: true}
  {{- end }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  annotations:
    waystation.io/storage-size: {{ .Values.storage.size | quote }}
spec:
  replicas: 3
  serviceName: {{ $name }}-nodes
  # No pod becomes ready before most of them run.
  podManagementPolicy: Parallel
  # With a partition, a pod that is deleted during an update returns with the new specification.
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 0}}
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
      annotations:
        kubectl.kubernetes.io/default-container: node
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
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
      # The 90 s cover the hand-over, up to 35 s of forwarding for clients, and 20 s for the shutdown.
      terminationGracePeriodSeconds: {{ add 90 (.Values.stopWaitSeconds | default 86400) }}
      securityContext:
        runAsNonRoot: true
        {{- if include "waystation.unlessFalse" .Values.fixedUserIds }}
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        {{- end }}
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        # Keeps the node stopped while the ConfigMap names it, so that recovery commands can use its volume.
        - name: stopped
          {{- include "waystation.nodeContainer" . | nindent 10 }}
          command:
            - sh
            - -c
            - trap 'exit 1' TERM; while [ -e "/run/waystation/stopped/$WAYSTATION_NODE_ID" ]; do sleep 1; done
      containers:
        - name: node
          {{- include "waystation.nodeContainer" . | nindent 10 }}
          # Kubernetes would stop this pod for an update even while another is down.
          lifecycle:
            preStop:
              exec:
                command:
                  - sh
                  - -c
                  - waystation node await-safe-stop --while-resolves "$WAYSTATION_ADVERTISED_ADDRESS" > /proc/1/fd/1 2>&1 || true
          ports:
            - {name: nameserver, containerPort: 9876}
            - {name: broker, containerPort: 10911}
            - {name: grpc, containerPort: 8081}
            - {name: openwire, containerPort: 61616}
            - {name: amqp, containerPort: 5672}
            - {name: stomp, containerPort: 61613}
            - {name: console, containerPort: 8180}
          # A node may wait long for DNS or for the recovery of its log.
          startupProbe:
            httpGet: {path: /health/live, port: console, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 720
            terminationGracePeriodSeconds: 90
          livenessProbe:
            httpGet: {path: /health/live, port: console, scheme: HTTPS}
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 6
            terminationGracePeriodSeconds: 90
          # An update continues with the next pod once this one has been in sync for 10 s.
          readinessProbe:
            httpGet: {path: /health/ready, port: console, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 5
            successThreshold: 3
      volumes:
        - {name: tmp, emptyDir: {}}
        - name: secret
          projected:
            defaultMode: 0440
            sources:
              - secret: {name: {{ include "waystation.secret" . | quote }}}
              # An operator creates it after a rotation. It is no part of the release, so a rollback keeps it.
              - secret: {name: {{ $name }}-rotated, optional: true}
        - {name: stopped, configMap: {name: {{ $name }}-stopped, optional: true}}
        {{- with .Values.tls.secretName }}
        - name: tls
          secret:
            secretName: {{ . | quote }}
            defaultMode: 0440
            {{- if not (include "waystation.unlessFalse" $.Values.tls.verifyNodes) }}
            # A node gives up tls.trust only if that file is gone too.
            items: [{key: tls.crt, path: tls.crt}, {key: tls.key, path: tls.key}]
            {{- end }}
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
  namespace: {{ $.Release.Namespace | quote }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- $labels | nindent 6 }}
