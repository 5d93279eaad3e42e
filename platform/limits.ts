/** The largest frame on a frame connection. A larger length prefix closes the connection. */
export const maxFrameBytes = 64 * 1024 * 1024;
/**
 * Frames up to this size are coalesced into one write. A larger one is written separately from its header, which wakes
 * the reader twice. The limit exceeds a full batch of Raft entries (`maxAppendBytes`).
 */
export const maxCoalescedFrameBytes = 320 * 1024;
export const readBufferBytes = 256 * 1024;
/** The initial read buffer size, used until a read fills it. Most supervisor connections carry very little data. */
export const firstReadBufferBytes = 16 * 1024;
/** How long a frame connection may take to flush its queue after `close()`. */
export const closeFlushMs = 1000;
/** A frame connection closes if a write takes `stalledWriteMs` longer than it would at `slowestBytesPerMs`. */
export const stalledWriteMs = 20_000;
export const slowestBytesPerMs = 10;
/** How long a slow client may take to read the remaining data after the server closes a TLS connection. */
export const slowReaderMs = 30_000;
/** Size limits for the head of an upgrade request or response, and for the body of a rejected upgrade. */
export const maxUpgradeHeadBytes = 64 * 1024;
export const maxRejectedUpgradeBytes = 64 * 1024;
/** The read header timeout and the idle timeout of HTTP connections, both as in kube-apiserver. */
export const requestHeadMs = 32_000;
export const idleConnectionMs = 90_000;
/** How long an idle HTTP/2 connection stays open after GOAWAY, so that requests in flight are not lost. */
export const goAwayMs = 1000;
/** The most retries of a request that a draining server did not process. */
export const maxUnprocessedRetries = 4;
/** The timeout for a short body that is buffered before its handler runs; kube-apiserver's --request-timeout. */
export const bufferedBodyTimeoutMs = 60_000;
export const maxUnreadUpgradedBytes = 256 * 1024;
export const maxChainLength = 8;
/** How long a TLS handshake may take before the socket is dropped. */
export const handshakeTimeoutMs = 10_000;
/** How long a server may take to accept a WebSocket. */
export const webSocketOpenMs = 60_000;
/** How long a closing HTTP listener waits for running handlers. */
export const drainMs = 500;
/** How long a closing HTTP listener waits for the last responses to be flushed. */
export const lingerMs = 20;
/** The requests per pooled connection stay well below Deno.serve's 200 streams, beyond which a request hangs. */
export const maxStreamsPerConnection = 100;
/** The most connections from one HTTP client to one origin. Beyond that, `fetch` rejects. */
export const maxConnectionsPerClient = 256;
/** The most origins for which a client caches the fault-injection link. */
export const maxCachedOrigins = 1024;
/** The delay before a source address is reused, so that a closed connection's request cannot pass as a new client's. */
export const sourceQuarantineMs = 5000;
/** The most attempts to open a backend connection from a source address that is not quarantined. */
export const maxBackendDials = 64;
/** The most bytes that a WebSocket channel queues before its handshake completes. */
export const maxPendingWebSocketBytes = 1024 * 1024;
/** Distinct label sets that one metric keeps; later ones are counted together under `overflow="true"`. */
export const maxSeriesPerMetric = 2000;
/** The most unsent datagrams per socket. Further ones are dropped. */
export const maxQueuedDatagrams = 256;
/** The longest payload of a datagram over IPv4, bytes. */
export const maxDatagramBytes = 65_507;
/** The most concurrent streams that the HTTP server allows per HTTP/2 connection, as in Go and hyper. */
export const http2StreamsPerConnection = 200;
/** The burst limit on resets (CVE-2023-44487) is twice the stream limit, since all watches may end at once. */
export const http2ResetBurst = 400;
/** A request body with at most this content-length is buffered before the handler runs. */
export const http2BufferedRequestBytes = 64 * 1024;
/** The buffered bytes per response at which the server stops reading from the response body. */
export const http2SendBufferBytes = 64 * 1024;
/** The most connections per gRPC server. Further ones are closed immediately. */
export const maxHttp2Connections = 4_096;
/** The requests that one gRPC connection may have under way. A unary one counts until it is answered. */
export const grpcHeldBytes = 512 * 1024 * 1024;
/** The most spans queued for writing (further ones are dropped and counted), and the most spans per line. */
export const maxWaitingSpans = 4_096;
export const maxTraceBatchSpans = 512;
/** A trace file is rotated at this size. Only one old file is kept. */
export const maxTraceFileBytes = 32 * 1024 * 1024;
/** The client buffers a response of up to this size, and streams larger ones. */
export const http2BufferedResponseBytes = 1024 * 1024;
export const logRepeatLimits = {
  /** How many repeats of a log line are written in full. Later ones are only counted. */
  lines: 20,
  /** The count of suppressed lines is first logged after a minute, then ten minutes later, and then hourly. */
  firstCountMs: 60_000,
  secondCountMs: 600_000,
  laterCountsMs: 3_600_000,
  /** A series ends after this long without a line. This exceeds the longest back-off, the kubelet's five minutes. */
  quietMs: 360_000,
  sweepMs: 10_000,
  /** The most series tracked in total, and per warning or error message. */
  series: 256,
  seriesPerMessage: 16,
  /** Lines are compared by this many leading characters only. */
  comparedChars: 1_024,
} as const;

/** How many requests of one in-process client start in one event loop turn. Their writes share one fsync. */
export const inProcessRequestsPerTurn = 32;
/** In-process calls pause after this long, so that sockets are served. A pause takes about 2 ms. */
export const inProcessBusyMs = 20;

/** The largest frame that an HTTP server reads from a client of `openFrames`. */
export const maxRequestFrameBytes = 128 * 1024;
