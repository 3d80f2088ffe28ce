apiVersion: v1
items:
- apiVersion: v1
  kind: Node
  metadata:
    creationTimestamp: "2026-01-01T00:00:02Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: cp-1
      kubernetes.io/os: linux
      node-role.kubernetes.io/control-plane: ""
    name: cp-1
    resourceVersion: "239"
    uid: 9b636b36-dc1c-4000-8000-00000000d576
  spec:
    podCIDR: 10.244.0.0/24
    podCIDRs:
    - 10.244.0.0/24
    taints:
    - effect: NoSchedule
      key: node-role.kubernetes.io/control-plane
  status:
    addresses:
    - address: 172.18.0.2
      type: InternalIP
    - address: cp-1
      type: Hostname
    allocatable:
      cpu: "4"
      ephemeral-storage: 100Gi
      memory: 16284Mi
      pods: "110"
    capacity:
      cpu: "4"
      ephemeral-storage: 100Gi
      memory: 16Gi
      pods: "110"
    conditions:
    - lastHeartbeatTime: "2026-01-01T00:00:02Z"
      lastTransitionTime: "2026-01-01T00:00:02Z"
      message: kubelet has sufficient memory available
      reason: KubeletHasSufficientMemory
      status: "False"
      type: MemoryPressure
    - lastHeartbeatTime: "2026-01-01T00:00:02Z"
      lastTransitionTime: "2026-01-01T00:00:02Z"
      message: kubelet has no disk pressure
      reason: KubeletHasNoDiskPressure
      status: "False"
      type: DiskPressure
    - lastHeartbeatTime: "2026-01-01T00:00:02Z"
      lastTransitionTime: "2026-01-01T00:00:02Z"
      message: kubelet has sufficient PID available
      reason: KubeletHasSufficientPID
      status: "False"
      type: PIDPressure
    - lastHeartbeatTime: "2026-01-01T00:00:02Z"
      lastTransitionTime: "2026-01-01T00:00:02Z"
      message: kubelet is posting ready status
      reason: KubeletReady
      status: "True"
      type: Ready
    daemonEndpoints:
      kubeletEndpoint:
        Port: 10250
    declaredFeatures:
    - ExtendWebSocketsToKubelet
    - InPlacePodLevelResourcesVerticalScaling
    - InPlacePodVerticalScalingInitContainers
    - RestartAllContainersOnContainerExits
    nodeInfo:
      architecture: amd64
      bootID: 9b636b36-dc1c-4000-8000-00000000d576
      containerRuntimeVersion: containerd://2.1.0
      kernelVersion: 6.12.0
      kubeProxyVersion: ""
      kubeletVersion: v1.37.0
      machineID: 9b636b36dc1c4000800000000000d576
      operatingSystem: linux
      osImage: Prova Linux
      systemUUID: 9b636b36-dc1c-4000-8000-00000000d576
- apiVersion: v1
  kind: Node
  metadata:
    creationTimestamp: "2026-01-01T00:00:02Z"
    labels:
      beta.kubernetes.io/arch: amd64
      beta.kubernetes.io/os: linux
      kubernetes.io/arch: amd64
      kubernetes.io/hostname: n1
      kubernetes.io/os: linux
    name: n1
    resourceVersion: "240"
    uid: 2bfef2ad-8b24-4000-8000-00000000a5ed
  spec:
    podCIDR: 10.244.1.0/24
    podCIDRs:
    - 10.244.1.0/24
  status:
    addresses:
    - address: 172.18.1.2
      type: InternalIP
    - address: n1
      type: Hostname
    allocatable:
      cpu: "4"
      ephemeral-storage: 100Gi
      memory: 16284Mi
      pods: "110"
    capacity:
      cpu: "4"
      ephemeral-storage: 100Gi
      memory: 16Gi
      pods: "110"
    conditions:
    - lastHeartbeatTime: "2026-01-01T00:00:02Z"
      lastTransitionTime: "2026-01-01T00:00:02Z"
      message: kubelet has sufficient memory available
      reason: KubeletHasSufficientMemory
      status: "False"
      type: MemoryPressure
    - lastHeartbeatTime: "2026-01-01T00:00:02Z"
      lastTransitionTime: "2026-01-01T00:00:02Z"
      message: kubelet has no disk pressure
      reason: KubeletHasNoDiskPressure
      status: "False"
      type: DiskPressure
    - lastHeartbeatTime: "2026-01-01T00:00:02Z"
      lastTransitionTime: "2026-01-01T00:00:02Z"
      message: kubelet has sufficient PID available
      reason: KubeletHasSufficientPID
      status: "False"
      type: PIDPressure
    - lastHeartbeatTime: "2026-01-01T00:00:02Z"
      lastTransitionTime: "2026-01-01T00:00:02Z"
      message: kubelet is posting ready status
      reason: KubeletReady
      status: "True"
      type: Ready
    daemonEndpoints:
      kubeletEndpoint:
        Port: 10250
    declaredFeatures:
    - ExtendWebSocketsToKubelet
    - InPlacePodLevelResourcesVerticalScaling
    - InPlacePodVerticalScalingInitContainers
    - RestartAllContainersOnContainerExits
    nodeInfo:
      architecture: amd64
      bootID: 2bfef2ad-8b24-4000-8000-00000000a5ed
      containerRuntimeVersion: containerd://2.1.0
      kernelVersion: 6.12.0
      kubeProxyVersion: ""
      kubeletVersion: v1.37.0
      machineID: 2bfef2ad8b244000800000000000a5ed
      operatingSystem: linux
      osImage: Prova Linux
      systemUUID: 2bfef2ad-8b24-4000-8000-00000000a5ed
- apiVersion: apps/v1
  kind: Deployment
  metadata:
    annotations:
      deployment.kubernetes.io/revision: "1"
      kubectl.kubernetes.io/last-applied-configuration: '{"apiVersion":"apps/v1","kind":"Deployment","metadata":{"annotations":{},"name":"web","namespace":"default"},"spec":{"selector":{"matchLabels":{"app":"web"}},"template":{"metadata":{"labels":{"app":"web"}},"spec":{"containers":[{"env":[{"name":"GREETING","value":"hello"}],"image":"nginx:1.27","name":"web"}]}}}}'
    creationTimestamp: "2026-01-01T00:00:05Z"
    generation: 1
    name: web
    namespace: default
    resourceVersion: "281"
    uid: 8148e71c-512f-4000-8000-000000006f05
  spec:
    progressDeadlineSeconds: 600
    replicas: 1
    revisionHistoryLimit: 10
    selector:
      matchLabels:
        app: web
    strategy:
      rollingUpdate:
        maxSurge: 25%
        maxUnavailable: 25%
      type: RollingUpdate
    template:
      metadata:
        labels:
          app: web
      spec:
        containers:
        - env:
          - name: GREETING
            value: hello
          image: nginx:1.27
          imagePullPolicy: IfNotPresent
          name: web
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Always
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    availableReplicas: 1
    conditions:
    - lastTransitionTime: "2026-01-01T00:00:08Z"
      lastUpdateTime: "2026-01-01T00:00:08Z"
      message: Deployment has minimum availability.
      reason: MinimumReplicasAvailable
      status: "True"
      type: Available
    - lastTransitionTime: "2026-01-01T00:00:05Z"
      lastUpdateTime: "2026-01-01T00:00:08Z"
      message: ReplicaSet "web-67775789bc" has successfully progressed.
      reason: NewReplicaSetAvailable
      status: "True"
      type: Progressing
    observedGeneration: 1
    readyReplicas: 1
    replicas: 1
    updatedReplicas: 1
- apiVersion: apps/v1
  kind: ReplicaSet
  metadata:
    annotations:
      deployment.kubernetes.io/desired-replicas: "1"
      deployment.kubernetes.io/max-replicas: "2"
      deployment.kubernetes.io/revision: "1"
    creationTimestamp: "2026-01-01T00:00:05Z"
    generation: 1
    labels:
      app: web
      pod-template-hash: 67775789bc
    name: web-67775789bc
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: Deployment
      name: web
      uid: 8148e71c-512f-4000-8000-000000006f05
    resourceVersion: "280"
    uid: 5fc067bc-1eaa-4000-8000-0000000010d5
  spec:
    replicas: 1
    selector:
      matchLabels:
        app: web
        pod-template-hash: 67775789bc
    template:
      metadata:
        labels:
          app: web
          pod-template-hash: 67775789bc
      spec:
        containers:
        - env:
          - name: GREETING
            value: hello
          image: nginx:1.27
          imagePullPolicy: IfNotPresent
          name: web
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        restartPolicy: Always
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 30
  status:
    availableReplicas: 1
    fullyLabeledReplicas: 1
    observedGeneration: 1
    readyReplicas: 1
    replicas: 1
- apiVersion: v1
  kind: Pod
  metadata:
    creationTimestamp: "2026-01-01T00:00:05Z"
    generateName: web-67775789bc-
    generation: 1
    labels:
      app: web
      pod-template-hash: 67775789bc
    name: web-67775789bc-mvt9z
    namespace: default
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: ReplicaSet
      name: web-67775789bc
      uid: 5fc067bc-1eaa-4000-8000-0000000010d5
    resourceVersion: "279"
    uid: 52f65eeb-958a-4000-8000-000000000a20
  spec:
    containers:
    - env:
      - name: GREETING
        value: hello
      image: nginx:1.27
      imagePullPolicy: IfNotPresent
      name: web
      resources: {}
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
    dnsPolicy: ClusterFirst
    enableServiceLinks: true
    nodeName: n1
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    serviceAccount: default
    serviceAccountName: default
    terminationGracePeriodSeconds: 30
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:00:05Z"
      status: "True"
      type: PodScheduled
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:00:08Z"
      status: "True"
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:00:05Z"
      status: "True"
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:00:08Z"
      status: "True"
      type: Ready
    - lastProbeTime: null
      lastTransitionTime: "2026-01-01T00:00:08Z"
      status: "True"
      type: ContainersReady
    containerStatuses:
    - containerID: containerd://08b37b07b558d4c00000000000000007
      image: nginx:1.27
      imageID: ""
      lastState: {}
      name: web
      ready: true
      restartCount: 0
      started: true
      state:
        running:
          startedAt: "2026-01-01T00:00:08Z"
    hostIP: 172.18.1.2
    hostIPs:
    - ip: 172.18.1.2
    phase: Running
    podIP: 10.244.1.2
    podIPs:
    - ip: 10.244.1.2
    qosClass: BestEffort
    startTime: "2026-01-01T00:00:05Z"
kind: List
metadata:
  resourceVersion: ""
