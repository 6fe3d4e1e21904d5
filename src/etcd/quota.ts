/** What etcd allows without `--quota-backend-bytes`. */
export const defaultQuotaBytes = 2 * 1024 ** 3;
