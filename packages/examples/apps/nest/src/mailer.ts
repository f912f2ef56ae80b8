import { Injectable, Logger } from '@nestjs/common';

/** Stands for a mail service, and only logs. */
@Injectable()
export class Mailer {
  async sendReceipt(orderId: string): Promise<void> {
    Logger.log(`Sent the receipt of order ${orderId}`, 'Mailer');
  }
}
