import { Column, Entity, Index, PrimaryColumn } from 'typeorm';

@Entity('orders')
export class Order {
  @PrimaryColumn('text')
  id!: string;

  /** XState's persisted snapshot. `jsonb` would change the order of its keys. */
  @Column('json')
  snapshot!: object;

  /** Counts the writes of the snapshot, so that a write from an outdated one fails. */
  @Column('integer')
  revision!: number;

  /** The machine's state, for the app's own queries. */
  @Column('text')
  status!: string;

  /** When the next timer is due. */
  @Index()
  @Column('timestamptz', { nullable: true })
  wakeAt!: Date | null;
}
