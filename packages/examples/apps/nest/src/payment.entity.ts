import { Column, Entity, PrimaryColumn } from 'typeorm';

/** A bank transfer. Its reference is the key, so it pays for only one order. */
@Entity('payments')
export class Payment {
  @PrimaryColumn('text')
  reference!: string;

  @Column('text')
  orderId!: string;
}
