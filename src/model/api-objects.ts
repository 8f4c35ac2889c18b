/** Objects of Kubernetes, as an apiserver returns them. Only types come from the library. */

import type { IValidatingWebhookConfiguration } from 'kubernetes-models/admissionregistration.k8s.io/v1';
import type { IDeployment } from 'kubernetes-models/apps/v1';
import type { IJob } from 'kubernetes-models/batch/v1';
import type { ILease } from 'kubernetes-models/coordination.k8s.io/v1';
import type { IEndpointSlice } from 'kubernetes-models/discovery.k8s.io/v1';
import type { IPodDisruptionBudget } from 'kubernetes-models/policy/v1';
import type { IRoleBinding, ISubject } from 'kubernetes-models/rbac.authorization.k8s.io/v1';
import type { IConfigMap, INode, INodeSelector, IPersistentVolume, IPod, IPodAffinityTerm, ITaint } from 'kubernetes-models/v1';

type Frozen<T> = { readonly [Key in keyof T]: Frozen<T[Key]> };

/** The schemas call nearly every field optional, because a client may leave it out. */
type With<T, Always extends keyof T> = Frozen<T & Required<Pick<T, Always>>>;
/** The items of a list have no kind. */
type Served<T, Always extends keyof T = never> = Omit<With<T, Always>, 'apiVersion' | 'kind' | 'metadata'> & Named;

export type Metadata = With<NonNullable<IPod['metadata']>, 'name'>;
export type Named = { readonly metadata: Metadata };
export type NodeSelector = Frozen<INodeSelector>;
export type Selector = Frozen<NonNullable<IPodAffinityTerm['labelSelector']>>;
export type Subject = Frozen<ISubject>;
export type Taint = Omit<ITaint, 'value'> & { readonly value?: string | undefined };

export type Binding = Served<Omit<IRoleBinding, 'roleRef'>>;
export type Budget = Served<IPodDisruptionBudget, 'spec' | 'status'> & {
  readonly status: Readonly<Record<'expectedPods' | 'currentHealthy' | 'desiredHealthy', number>>;
};
export type ConfigMap = Served<IConfigMap>;
export type Deployment = Served<IDeployment>;
export type EndpointSlice = Served<Omit<IEndpointSlice, 'endpoints'>> & Frozen<{ endpoints?: IEndpointSlice['endpoints'] | null }>;
export type Job = Served<IJob>;
export type KubeNode = Served<INode>;
export type Lease = Served<ILease>;
export type PodObject = Served<IPod, 'spec'> & { readonly metadata: { readonly uid: string } };
export type Volume = Served<IPersistentVolume, 'spec'>;
export type Webhooks = Served<IValidatingWebhookConfiguration>;
