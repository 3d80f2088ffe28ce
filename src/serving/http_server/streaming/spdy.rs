//! The frames of SPDY/3.1 that port forwarding needs. Kubernetes' clients use no flow control.
//!
//! Source: SPDY Protocol, Draft 3.1, sections 2.2 and 2.6.

use std::collections::BTreeMap;

use miniz_oxide::inflate::stream::{InflateState, inflate};
use miniz_oxide::{DataFormat, MZFlush};

use crate::server_limits::MAX_FRAME_BYTES;

const SYN_STREAM: u32 = 0x8003_0001;
const SYN_REPLY: u32 = 0x8003_0002;
const RST_STREAM: u32 = 0x8003_0003;
const PING: u32 = 0x8003_0006;
const CONTROL: u32 = 0x8000_0000;
const FIN: u8 = 1;
const MAX_HEADER_BYTES: usize = 4096;

/// The protocol's zlib dictionary consists of these words, each prefixed with its length, followed by
/// `DICTIONARY_END`.
const DICTIONARY_WORDS: &str = "\
    options,head,post,put,delete,trace,accept,accept-charset,accept-encoding,accept-language,\
    accept-ranges,age,allow,authorization,cache-control,connection,content-base,content-encoding,\
    content-language,content-length,content-location,content-md5,content-range,content-type,date,etag,\
    expect,expires,from,host,if-match,if-modified-since,if-none-match,if-range,if-unmodified-since,\
    last-modified,location,max-forwards,pragma,proxy-authenticate,proxy-authorization,range,referer,\
    retry-after,server,te,trailer,transfer-encoding,upgrade,user-agent,vary,via,warning,www-authenticate,\
    method,get,status,200 OK,version,HTTP/1.1,url,public,set-cookie,keep-alive,origin";
const DICTIONARY_END: &str = "\
    100101201202205206300302303304305306307402405406407408409410411412413414415416417502504505203 Non-Au\
    thoritative Information204 No Content301 Moved Permanently400 Bad Request401 Unauthorized403 Forbidd\
    en404 Not Found500 Internal Server Error501 Not Implemented503 Service UnavailableJan Feb Mar Apr Ma\
    y Jun Jul Aug Sept Oct Nov Dec 00:00:00 Mon, Tue, Wed, Thu, Fri, Sat, Sun, GMTchunked,text/html,imag\
    e/png,image/jpg,image/gif,application/xml,application/xhtml+xml,text/plain,text/javascript,publicpri\
    vatemax-age=gzip,deflate,sdchcharset=utf-8charset=iso-8859-1,utf-,*,enq=0.";

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Frame {
    Open {
        stream: u32,
        headers: BTreeMap<String, String>,
    },
    Data {
        stream: u32,
        bytes: Vec<u8>,
        is_last: bool,
    },
    Reset {
        stream: u32,
    },
    /// A PING frame. The reply is the same frame, so all its bytes are kept.
    Ping(Vec<u8>),
}

/// The state of one connection. All header blocks sent in the same direction form one zlib stream.
#[derive(Default)]
pub(super) struct Codec {
    unread: Vec<u8>,
    inflater: Option<Box<InflateState>>,
    has_replied: bool,
}

impl Codec {
    /// Appends `bytes` to the buffer and returns the complete frames, or `None` on a protocol violation.
    pub(super) fn decode(&mut self, bytes: &[u8]) -> Option<Vec<Frame>> {
        let unread = [&std::mem::take(&mut self.unread), bytes].concat();
        let (mut rest, mut frames) = (unread.as_slice(), Vec::new());
        while let Some((kind, length)) = number(rest, 0).zip(number(rest, 4)) {
            let length =
                Some(length as usize & 0xff_ffff).filter(|length| *length <= MAX_FRAME_BYTES)?;
            let Some(frame) = rest.split_off(..8 + length) else { break };
            frames.push(match kind {
                ..CONTROL => Frame::Data {
                    stream: kind,
                    bytes: frame[8..].to_vec(),
                    is_last: frame[4] & FIN != 0,
                },
                SYN_STREAM => Frame::Open {
                    stream: number(frame, 8)?,
                    headers: self.decode_headers(frame.get(18..)?)?,
                },
                RST_STREAM => Frame::Reset { stream: number(frame, 8)? },
                PING => Frame::Ping(frame.to_vec()),
                _ => continue,
            });
        }
        self.unread = rest.to_vec();
        Some(frames)
    }

    fn decode_headers(&mut self, mut block: &[u8]) -> Option<BTreeMap<String, String>> {
        let mut plain = [0; MAX_HEADER_BYTES];
        if self.inflater.is_none() {
            let names_dictionary = block.get(1)? & 0x20 != 0;
            block = block.get(if names_dictionary { 6 } else { 2 }..)?;
            // miniz_oxide does not support preset dictionaries, so inflate the dictionary first to fill the
            // sliding window.
            let words = DICTIONARY_WORDS
                .split(',')
                .map(|word| [&length_bytes(word.as_bytes()), word.as_bytes()].concat());
            let dictionary: Vec<u8> = words.flatten().chain(DICTIONARY_END.bytes()).collect();
            let inflater = self.inflater.insert(InflateState::new_boxed(DataFormat::Raw));
            inflate(inflater, &stored_block(&dictionary), &mut plain, MZFlush::None).status.ok()?;
        }
        let mut length = 0;
        // `inflate` returns early when its sliding window wraps around, so call it until the block is
        // consumed.
        while !block.is_empty() {
            let result =
                inflate(self.inflater.as_mut()?, block, &mut plain[length..], MZFlush::None);
            (block, length) = (&block[result.bytes_consumed..], length + result.bytes_written);
            result.status.ok().filter(|_| {
                result.bytes_consumed + result.bytes_written > 0 && length < MAX_HEADER_BYTES
            })?;
        }
        let mut rest = plain.get(4..length)?;
        let mut text = || {
            let length = number(rest.split_off(..4)?, 0)? as usize;
            String::from_utf8(rest.split_off(..length)?.to_vec()).ok()
        };
        (0..number(&plain, 0)?).map(|_| text().zip(text())).collect()
    }

    /// Encodes a `SYN_REPLY` frame without headers, which accepts a stream.
    pub(super) fn encode_reply(&mut self, stream: u32) -> Vec<u8> {
        let zlib_header: &[u8] =
            if std::mem::replace(&mut self.has_replied, true) { &[] } else { &[0x78, 1] };
        // The empty block makes the client's inflater flush.
        encode(
            SYN_REPLY,
            0,
            &[&stream.to_be_bytes(), zlib_header, &stored_block(&[0; 4]), &stored_block(&[])]
                .concat(),
        )
    }
}

/// The frames that send `bytes` and end the stream.
pub(super) fn encode_last_data(stream: u32, bytes: &[u8]) -> Vec<u8> {
    bytes
        .chunks(32 << 10)
        .flat_map(|piece| encode(stream, 0, piece))
        .chain(encode(stream, FIN, &[]))
        .collect()
}

fn encode(kind: u32, flags: u8, payload: &[u8]) -> Vec<u8> {
    [&kind.to_be_bytes()[..], &[flags], &length_bytes(payload)[1..], payload].concat()
}

fn number(bytes: &[u8], at: usize) -> Option<u32> {
    Some(u32::from_be_bytes(*bytes.get(at..)?.first_chunk()?))
}

fn length_bytes(bytes: &[u8]) -> [u8; 4] {
    u32::try_from(bytes.len()).unwrap_or(u32::MAX).to_be_bytes()
}

/// Source: RFC 1951, section 3.2.4.
fn stored_block(bytes: &[u8]) -> Vec<u8> {
    let [_, _, high, low] = length_bytes(bytes);
    [&[0, low, high, !low, !high], bytes].concat()
}
